// Package reviews applies the commands of reviews: timelines, their gathering from the sites below, and the site's outages.
package reviews
