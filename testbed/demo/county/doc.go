// Package county runs the invented county of the demonstration: real servers on loopback, emulated links and
// devices, and people with phones. It sets the servers up by their commands and their API, as operators do.
//
// Controls change the county, and View shows it. A control only works an emulator, a process or a client. All that
// follows from it is read from the servers.
//
// testbed/demo/README.md says where to add a place, a bearer, a control or a scene.
//
// Only the demonstration and its drill import it.
package county
