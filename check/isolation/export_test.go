package isolation

func (l Level) Forbids(a Kind) bool { return l.forbids(a) }

func (r *Result) Satisfied() []Level { return r.satisfied() }
