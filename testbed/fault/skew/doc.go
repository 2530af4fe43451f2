// Package skew changes the wall clock of one running process. The clock of the machine and of all other
// processes stays right.
//
// The kernel has no such clock for one process: a time namespace shifts only the monotonic clock. And nothing
// can be preloaded into a static Go program. So the code by which the process reads the time, the kernel's
// vDSO page in its memory, is replaced by a system call and an addition. The tested program is the released
// one, without a hook.
//
// Invariants:
//   - Only the wall clock changes. The monotonic clock goes on, as it does when a clock is set.
//   - The process is stopped while its code is replaced, and no thread is inside that code.
//   - It needs Linux on amd64 and permission to write into the process. Able reports whether it works here.
//
// Only tests and testbed import it.
package skew
