// Package server runs private PostgreSQL servers whose backends take turns. It works on Linux only.
//
// [Find] locates the installation. [Installation.Prepare] applies a schema and keeps the resulting
// files as an [Image]. [Server.Start] starts a server on these files, so transaction IDs and OIDs are
// the same in every run. [Server.Connect] starts a [Backend], which runs only during [Backend.Run].
// The library in gate/gate.c enforces that inside the server.
package server
