// Package setup founds a site and changes its number and name: the commands "guantong setup" and "guantong init".
// cmd/internal/commands lists them. cmd/server founds a trial site here, takes the first page's join code,
// and answers setup while it runs.
package setup
