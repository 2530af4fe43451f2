// Package review is the drill of reviews (复盘). A night of package night is gathered by its city, played again in
// Chromium, and exported. Then a site with a million items shows that the length of a timeline costs nothing.
//
// Only the drills may import it.
package review
