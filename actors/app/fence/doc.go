// Package fence refuses the acts of a former active at the resource that they would harm. Pass app.Context.Epoch with each act: to
// [SQL.Tx] for a database, [Sign] for HTTP, and [ReplaceFile] or [OpenLog] for files.
//
// An active application asks app.Context.Active before it acts. An act that passed this check can still arrive late: its
// process was paused, or the network held it up. By then a successor may be active, under a higher epoch. So the act
// carries its epoch, and the resource keeps the highest epoch that it has seen and refuses lower ones.
//
//	                     act, epoch 7
//	former active  ------------------------>  resource: has seen 8  -->  StaleError{Epoch: 7, Newest: 8}
//	                     act, epoch 8
//	active         ------------------------>  resource              -->  done
//
// What each fence guarantees, and what it does not:
//
//   - [SQL.Tx]: no transaction of an older epoch commits after one of a newer epoch has. Statements outside Tx are not
//     fenced.
//   - [Handler]: no request of an older epoch reaches the service after one of a newer epoch. What an earlier request
//     started may still be going on.
//   - [ReplaceFile] and [ReadFile]: no older epoch replaces the file after a newer one has read or replaced it. A program
//     that writes to the file in another way is not stopped.
//   - [Log]: no reader sees a record that an older epoch appended after a newer one had opened the log, and no such record
//     is acknowledged. Its bytes stay in the file.
//   - package actorfence: an actor handles no message of an older epoch after one of a newer epoch. What it keeps is lost
//     with the process.
//
// An application that becomes active shuts its predecessor out before it reads what it will go on from: by Admit, ReadFile
// or OpenLog in its Start. Else the predecessor could still change what was read.
//
// A unit is any name on which all actives agree, such as app.Context.Instance. Each name has its own epoch. Two instances
// under one epoch, such as one that was abandoned and the one started in its place, are not told apart. Whoever may send
// epochs can shut out everybody else with a high one, so let only the cluster's own programs do that.
package fence
