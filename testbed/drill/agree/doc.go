// Package agree is the drill "agree". It plays seeded random nights at a county with a township, and keeps its own
// model of what each duty room still owes. After every step the API of both sites must say the same as the model, and
// after every tenth the pages must.
//
//   - model.go: the rules, as fusion/state/matter/DESIGN.md states them. It uses none of the server's code.
//   - sites.go: the servers and their people. steps.go: what happens. desk.go: the dispatchers' routes, old and new.
//   - compare.go: the model against the API. pages.go: the API against the pages.
//
// A step ends when all that it caused has happened, so whatever nobody has taken has climbed before the next one.
// Ordinary texts don't climb here, and nobody calls by telephone: the drill "night" has both.
package agree
