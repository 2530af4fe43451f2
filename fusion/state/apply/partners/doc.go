// Package partners applies the commands of partners: what is disclosed to them, and the orders that they give.
package partners
