// Package pty simulates a serial port. It is a pseudo terminal with a test or an emulator at the device's
// end. Its name stays the same when the device is disconnected and connected again.
//
// Linux only. Imported by tests and by testbed.
package pty
