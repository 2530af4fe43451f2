// Package indication has the floor's messages to a participant. It stands apart from package talk, so that a client
// which reads them links no codec.
package indication
