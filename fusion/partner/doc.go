// Package partner decides what a partner (协同单位) sees and may do.
//
// See computes a partner's Picture from the disclosures in force. It is the source for all that goes to a partner,
// other than what is addressed to one of its devices, and for the dispatcher's preview. A Picture has types of its
// own, so a field that is added to a stored object doesn't reach partners.
// It has names and opaque IDs instead of numbers.
//
// Gate takes in what partners send. The API, the link between sites and other gateways for partners use this package.
package partner
