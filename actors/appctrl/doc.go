// Package appctrl is not for users: it decides when one application instance starts, changes its role and stops, on one member.
//
// There is one controller actor per instance. It is told an absolute Goal (absent, standby, active, quiesce, with an
// epoch) and works towards the latest one; it reports every change. It never asks and never waits: the application's
// callbacks run in a separate actor, where they may block, and every callback has a deadline.
//
// docs/internals/instance-controller.md draws and explains the phases.
//
// This is every change of phase an event can make; a test explores all states and compares. Other events do not change
// the phase, and a step goes on to the next phase where the goal asks for it and no callback is needed. An active entry
// whose lease term is not held any more takes any event as Lapsed, and is idle where it would start again.
// While it runs, a controller that finds itself on another way says so (Config.Undeclared) and goes on.
//
//	completed Goal         -> idle starting
//	completed Shutdown     -> idle
//	failed    Detach       -> idle
//	failed    Goal         -> idle starting
//	failed    Shutdown     -> idle
//	idle      DeferRestarts -> starting
//	idle      Goal         -> starting
//	quiesced  Detach       -> idle stopping
//	quiesced  Goal         -> idle starting stopping
//	quiesced  Shutdown     -> idle stopping
//	quiesced  exited       -> idle
//	quiescing Release      -> idle starting
//	quiescing exited       -> idle starting stopping
//	quiescing expired      -> idle starting stopping
//	quiescing stopped      -> idle quiesced starting stopping
//	running   Detach       -> stopping
//	running   Goal         -> quiescing starting stopping
//	running   Lapsed       -> quiescing stopping
//	running   Shutdown     -> stopping
//	running   broke        -> stopping
//	running   configured   -> stopping
//	running   exited       -> completed failed idle starting stopping
//	running   expired      -> completed failed idle starting stopping
//	running   followed     -> stopping
//	running   phased       -> stopping
//	starting  exited       -> completed failed idle stopping
//	starting  expired      -> completed failed idle stopping
//	starting  startFailed  -> completed failed idle stopping
//	starting  started      -> quiescing running stopping
//	stopping  Release      -> completed failed idle starting
//	stopping  exited       -> completed failed idle starting
//	stopping  expired      -> completed failed idle starting
//	stopping  stopped      -> completed failed idle starting
//
// # Promises
//
// The Context of a role is left, and so never Active again, before App.Stop is called and before any report of a phase
// other than Starting, Running, Quiescing and Stopping. In a planned stop it lasts for up to Limits.DrainTimeout of those last two, for the
// accepted work. A report of Idle, Quiesced or Failed therefore means that nothing of this instance can
// act under the epochs it was active under so far, and no later goal brings one back: a goal to be active needs an epoch
// higher than every one that was left. Between two entries into a role there is always a Stop, except from standby to active, which is
// a second Start on the same value.
//
// A start that fails, by an error, a panic or its deadline, is tried again in place under its epoch, and a crash after a
// successful start is restarted in place. Each has its own limit of MaxRestarts. Of starts, all count that failed since
// the instance last ran for Within without a break, however long they took. Of crashes, those count that lie within
// Within, and only the time in which the instance ran passes for that. One more makes the instance Failed. A higher epoch
// resets the counts. A run that failed checks have ended adds no time, unless the instance had been well for Within.
//
// That is for permanent applications, and for standbys. When a temporary one that is active ends, or a transient one says that its
// work is done, it is Completed under its epoch.
//
// A start may go on in phases after App.Start has returned. The instance is reported as Starting with the steps that it has done, and
// goes on at each Proceed. To the controller it is Running, so that it can be told to leave its role at any time; but until the last
// phase has ended, whatever ends it is a failed start.
//
// A callback that exceeds its deadline cannot be interrupted. The instance is abandoned: its Context is left, its actor
// is forgotten, Err says so, and it is reported Idle at once. For an application that asks Context.Active before it acts
// that is as safe as a clean stop. If the callback returns later, a started value gets its Stop, and the results are
// dropped. An application that does not ask Context.Active, such as an OS process, needs Limits.RetryStop: then an active
// instance stays Quiescing or Stopping until its Stop has succeeded. An active instance that is abandoned does not start
// again in place: it is Failed, so that its successor has a higher epoch.
//
// No active role ends while one of its persistent actors has a write in flight. Its journals are fenced, and it stays Stopping, with a
// failed stop, until the write has returned or a Release comes.
//
// Configure changes the configuration of an instance in whatever phase it is. One that runs is told, if the application is an
// app.Reconfigurer. If it has to start again for that, a standby does in place, which is no crash; an active one goes on as it is, and its
// report says that it is outdated. An instance that does not run finds the configuration when it enters a role.
//
// A goal that comes while App.Stop runs changes nothing at once. When the stop has ended, well or not, the latest goal is carried
// out, whatever the stop was for; only after Shutdown no goal counts. The transcript a_newer_goal_waits_for_the_stop has each pair.
//
// # Services
//
// An app.Demoter quiesces by Demote, also when its lease is lost, and gets its Stop only when it is to be absent or Demote has failed. A
// standby is told of each active that Follow names. Detach ends the controller, and leaves the service of an app.Detacher running: then
// the last report of Idle promises nothing about that service. After DeferRestarts, a crash leaves the instance Idle, so that others can judge
// its data first. The next activation stands for the restart: its higher epoch does not reset the counts.
//
// # Order
//
// With Limits.Order an instance reports that it waits before it enters or leaves a role, and goes on at Admit. While it waits for a planned
// stop, its Context is still active although it is reported as Quiescing or Stopping. Yield restarts it without counting a crash.
//
// # The journal
//
// A controller remembers its latest 32 steps: what it was told, when, and what came of that. Journal reads them, and Replay takes
// the same steps again. The texts of errors are kept, and the bytes of a handover are not.
//
// # Not promised
//
// This package does not keep two members from running the same instance: epochs, leases and the leader's plan do. The
// controller leaves an active role when it learns, by Lapsed or any other message, that the lease term has ended. Until
// then the instance is Running but not Active.
//
// Users do not need this package: package node puts a member together.
package appctrl
