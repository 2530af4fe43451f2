// Package planfile reads and writes the YAML files of response plans, and reads the scenarios of exercises.
package planfile
