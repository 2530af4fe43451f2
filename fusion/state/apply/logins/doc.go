// Package logins applies the commands of log-ins, of programs' keys and screens' links, and of the site's limited CA.
package logins
