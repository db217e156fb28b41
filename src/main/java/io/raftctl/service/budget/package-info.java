/// The limits on the memory that clients can make a node use, all in one [Budget].
///
/// ```
/// connection --- Account ---> Hold ---> Share of the Budget
///                             until the request is answered, the reply sent, the watch ended
/// ```
///
/// Read [Budget] first, then [Share]. The package only counts. It imports no other package of
/// raftctl, and uses no clock and no thread, so the simulator runs it too.
@NullMarked
package io.raftctl.service.budget;

import org.jspecify.annotations.NullMarked;
