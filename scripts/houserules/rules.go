package main

// rule names one thing that the command refuses.
type rule struct {
	name  string
	about string
}

// rules lists every rule by the name that its findings carry.
var rules = []rule{
	{"direction", "modules import only what the module table allows"},
	{"internal", "no module imports the internal packages of another"},
	{"layers", "the packages of scenario/internal import only lower layers"},
	{"kinds", "the driver and the reports know no kind of test"},
	{"file-size", "no Go file above 500 lines, unless generated"},
	{"func-size", "no function above 90 lines"},
	{"text", "no paths of a machine and no registry hosts in committed text"},
	{"go-mod", "go.mod, go.sum and go.work are what a consumer can use"},
}
