// Package join is not for users: it finds the specification with which a member starts that was given none.
//
//	member without one --"specification"--> members at the addresses that are known (remoting.Asker)
//	                   <--Reply------------ each says what it has, and whether that is the latest for certain
//	                   file in the data directory: what this member ran by last
//
// The version in the dictionary is the truth, and every member follows it once it runs. What is found here is only what a member
// needs to get that far: addresses, the timing of the leases, who votes. core.go decides what to start with:
//
//  1. A version that a member has confirmed: a majority said, after the question, that there is no later one. It counts whatever
//     this member has kept.
//  2. If nobody can confirm one, because there is no leader yet, the highest version among what the others have and what this member
//     has kept. So a cluster can begin, or begin again, when all its members start at once.
//  3. If nobody answers, what this member has kept.
//
// A member of another cluster counts as nobody, and so does one whose certificate is not its own.
package join
