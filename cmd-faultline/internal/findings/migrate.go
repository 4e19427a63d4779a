package findings

// migration brings the file of an earlier sweep up to date, when a sweep opens it. It changes nothing in a file of today.
// Older programs can still read the result, so the file keeps its version.
//
// An overflow has left a negative time in some files.
const migration = causesSchema + `;
UPDATE tests SET virtual = 0 WHERE virtual < 0`
