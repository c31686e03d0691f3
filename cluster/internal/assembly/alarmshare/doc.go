// Package alarmshare shows an alarm that arises on one member on all of them. Alarms travel on the links, so they need no leader and no
// room in the dictionary.
//
//  1. A member that has alarms sends them all to every other member, when they change and every reportEvery. When the last one ends, it
//     sends an empty report. A member without alarms sends nothing, unless it has an outcome.Sign for the gates of a release.
//  2. A report counts for reportLasts. That ends the alarms of a member that has died, and those whose end was lost on the way.
//  3. The leader passes a report on to the members that its sender has no link to.
package alarmshare
