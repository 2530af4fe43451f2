// Package api is the server side of the client API: HTTP and one WebSocket, both with JSON. Consoles and
// other programs log in here, read what they may see, change the record and take part in conversations.
// openapi.yaml describes the requests, and clients/wire/PROTOCOL.md the WebSocket.
//
// Each subject is a small type, such as layerRoutes. It declares its routes, and who may see its events, at the top
// of its file. subjects.go lists them all, each with what it is given.
//
// Invariants:
//   - Every right is checked, here or by the rules, for every request and every event that is sent. The page is never trusted.
//   - Input is read only up to a limit, and limits per address apply before anything is allocated.
//   - Every change is audited, refused ones too. Repeated refusals are counted instead of written one by one.
//   - A connection's memory is bounded: only the newest live state is kept, events are read from the record
//     again, and a client that can't keep up is disconnected with a reason.
//   - Secrets are shown once, when they are made. A page may also get its own session's token, to continue at
//     another node.
//   - Pages of the site's other nodes may call here (CORS), with that token and never with a cookie.
//
// Handlers only translate. The rules take a dispatch.Actor, and are in fusion/dispatch, or in account, enrolment
// and dutyroom if they take the types of wire. parts.go joins them.
//
// Other packages do the work that needs neither HTTP nor rights: participant and pictures for the media of
// clients, roster for lists of people, situation for its screen. Two jobs check rights themselves: imports, and
// appaccount for TAK and Mumble apps.
//
// The package imports neither the cluster nor a transport. It declares what it needs in Deps, and cmd
// connects it.
package api

//go:generate go test -run Generated -update
