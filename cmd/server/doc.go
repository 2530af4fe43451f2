// Package server is the server of a site (站点), with the commands by which its operators manage it. A program
// becomes that server by calling Main, as cmd/guantong does.
//
// A server is made of parts, such as nodes, speech, telephony and links. Each is a type, and its files begin with
// its name. Four lists join them:
//
//   - server.go has the parts, and the order in which they are opened
//   - join.go says which others each part is given
//   - parts.go has their jobs, and the order in which these stop
//   - control.go says which part answers an operator's command
//
// health.go and metrics.go list the parts' problems and metrics. In cmd/internal, package config has the
// configuration, datadir the data directory, devices the transports, and health the status, problems and checkups.
package server
