// Package checkups applies the commands of the checkup before the flood season.
package checkups
