// Package plans applies the commands of response plans, of their runs, and of the sign-offs that these wait for.
package plans
