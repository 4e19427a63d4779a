// Package services tests the modules of the folder services with the clients and libraries that people use. It
// is a module of its own, so that users of those modules do not depend on these libraries.
//
// The directory bank has a service on PostgreSQL with six planted bugs.
package services
