// Package kind is how a transport plugs into a server or a field terminal. The transport's folder declares a Kind:
// its key in the configuration, its settings, and its names. Configuration, forms, reload, console, problems, checkup and
// metrics all come from that.
//
// The settings describe a Device for each thing that is configured. Its Open gets a Host, which is all that the
// server offers, and returns Parts, which is all that the server runs.
//
// The built-in kinds are listed in cmd/internal/config. A program adds its own by server.Main or terminal.Main.
package kind
