// Package timeline tells an incident again for its review (复盘): everything that a site's record has of a span of
// time, in one order, together with what the sites below have sent. A Reader gives pages of items, the scene at a
// moment, an overview with the gaps, and the figures of the report. Site.Answer packs a site's items for a site above.
//
// clients/api serves it, and package export writes it into a folder. DESIGN.md has the rules.
package timeline
