// Package rejoin hands a site the commands that only one node still has, when that node returns after the
// site was recovered without it. The command "guantong rejoin" uses it.
package rejoin
