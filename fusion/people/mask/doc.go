// Package mask hides the middle of mobile numbers: 139****0001. The API, exports and partners' pictures use it on
// whole texts and documents, so that no field can be forgotten. A masked text keeps its length in octets.
package mask
