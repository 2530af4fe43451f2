// Package released checks that a program still offers everything that its last release offered to users'
// programs.
//
// Each release has a folder under testdata/releases of the tested package, with files of two kinds:
//   - In a file of lists, each line that isn't indented is a subject, such as "POST /api/v1/messages". The
//     indented lines below it are its items, such as "body.text=string".
//   - In a file of commands, each line is a command line as people type it.
//
// Its own tests hold the Go names and types that others' programs use. Only tests import it.
package released
