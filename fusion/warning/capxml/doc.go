// Package capxml reads and writes warnings in the Common Alerting Protocol (CAP).
//
// Read accepts CAP 1.2 and 1.1, also within a wrapper such as EDXL-DE, and the layout of China's national
// warning system (国突), also in a ZIP archive. Write produces CAP that is valid against the 1.2 schema.
//
// Real feeds break the schema often, and a refused warning reaches nobody. So Read mends what it can, and
// returns a note for each repair. It refuses a message only if its identity, time, kind, status or scope would
// be a guess, or if it says nothing.
//
// XML signatures are kept in the original, but not verified. Nothing that a file refers to is fetched.
package capxml
