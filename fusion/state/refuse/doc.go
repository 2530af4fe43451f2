// Package refuse makes the errors with which the record refuses a command or a query.
package refuse
