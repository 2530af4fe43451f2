// Command guantong-drill runs scenarios and benchmarks against real guantong processes, with real browsers
// and telephones where possible, and reports every figure.
//
//	guantong-drill list
//	guantong-drill run|bench NAME [-json FILE|-] [-html FILE] [-seed N] ...
//
// README.md says what each of them shows. testbed/drill/scenario/MANUAL.md describes scenario files.
//
// The JSON report is {"name","seed","passed","checks":[{"what","want","got","ok"}],"figures":{NAME:NUMBER}}.
// The exit status is 0 only if all checks passed. Progress and the machine's description go to stderr. The
// server is built from this module unless -server names a program.
//
// The drills are in testbed/drill, in a package for each table of README.md: onesite, servers, sites and
// radios. They share package harness. To add a drill, write it in one of the four, and give it a row in
// scenarios.go and in README.md.
package main
