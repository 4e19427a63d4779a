package wording

import (
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
)

// Choice describes a choice, such as "message 19 from c2 to n2 (GET /x) is lost". http is the
// request or response that begins in the message; it may be empty.
func Choice(c kernel.Choice, http string) string {
	parts := strings.Split(c.Point, "/")
	text := ""
	switch {
	case parts[0] == "net" && len(parts) == 3:
		link := strings.Replace(parts[1], ">", " to ", 1)
		if http != "" {
			link += " (" + artifact.Visible(http) + ")"
		}
		text = messageChoice(c, link, parts[2])
	case parts[0] == "disk" && len(parts) > 4 && parts[2] == "crash":
		text = crashChoice(c, parts[1], parts[3], strings.Join(parts[4:], "/"))
	case parts[0] == "disk" && len(parts) == 3:
		text = diskChoice(c, parts[1], parts[2])
	case parts[0] == "code" && len(parts) > 2:
		text = fmt.Sprintf("%s takes %q at call %d", parts[1], strings.Join(parts[2:], "/"), c.N)
	case parts[0] == "sql" && len(parts) == 3 && parts[2] == "delay":
		text = fmt.Sprintf("a statement on %s takes %v longer", parts[1], time.Duration(c.Value))
	case parts[0] == "sql" && len(parts) == 3:
		text = parts[1] + " refuses a connection: too many clients"
	case c.Point == choice.Start:
		text = time.Unix(0, c.Value).UTC().Format("the clock starts at 15:04:05.999999999 UTC on day ") + fmt.Sprint(c.Value/int64(24*time.Hour)+1)
	case c.Point == choice.Race:
		text = "requests or jobs overlap"
	case c.Point == choice.Trial:
		text = "the client sends the requests of this check"
	case c.Point == choice.AroundOutage:
		text = "the client sends its steps before, during and after the outage"
	case strings.HasPrefix(c.Point, choice.UpgradePrefix):
		text = fmt.Sprintf("the run begins with the old release, commit %.10s", c.Point[len(choice.UpgradePrefix):])
	case c.Point == choice.OldReads:
		text = "the old release gets the reads after each step"
	case choice.OfUpgrade(c):
		text = strings.Join(parts[1:], "/")
	case c.Point == choice.ColdStart:
		text = "the run begins with empty disks"
	case parts[0] == "setup":
		text = fmt.Sprintf("the setup draws the minimum plus %d for %q", c.Value, strings.Join(parts[1:], "/"))
	}
	if text == "" {
		text = fmt.Sprintf("%s, number %d: %d", c.Point, c.N, c.Value)
	}
	return text
}

// messageChoice describes the fate of a message.
func messageChoice(c kernel.Choice, link, what string) string {
	text := fmt.Sprintf("message %d from %s ", c.N, link)
	switch what {
	case "drop":
		return text + "is lost"
	case "dup":
		return text + fmt.Sprintf("arrives %d times", c.Value+1)
	case "delay":
		return text + fmt.Sprintf("is %v late", time.Duration(c.Value))
	case "late":
		return text + fmt.Sprintf("arrives once more, %v late", time.Duration(c.Value))
	case "corrupt":
		if c.Value > simnet.MaxBits {
			return text + fmt.Sprintf("is dropped because of %s", human.Plural(int(c.Value-simnet.MaxBits), "flipped bit"))
		}
		return text + "arrives with " + human.Plural(int(c.Value), "flipped bit")
	}
	return ""
}

// AsApplied returns the choice that describes the outcome of a disk's choice, see [simdisk.Disks.Overruled].
func AsApplied(c kernel.Choice, outcome string) kernel.Choice {
	switch outcome {
	case "lost":
		c.Value = 0
	case "kept":
		c.Value = 1
	case "torn", "scattered":
		c.Value = 2
	}
	return c
}

// crashChoice describes what a power loss leaves of a write or a name. What no choice keeps is
// lost. A file goes by its first name, because the choices of its writes do.
func crashChoice(c kernel.Choice, node, space, path string) string {
	outcome := "survives"
	if c.Value == 0 {
		outcome = "is lost"
	}
	switch space {
	case "data":
		part := ""
		if c.Value > 1 {
			part = "part of "
		}
		return fmt.Sprintf("%s%s's unsynced write %d to %s %s", part, node, c.N, path, outcome)
	case "name":
		return fmt.Sprintf("%s's unsynced directory change %d, of %s, %s", node, c.N, path, outcome)
	}
	return ""
}

// diskChoice describes the fate of a disk operation.
func diskChoice(c kernel.Choice, node, what string) string {
	switch what {
	case "sync-fail":
		return fmt.Sprintf("sync %d of %s fails (%v)", c.N, node, simdisk.FailMode(c.Value))
	case "write-fail":
		return fmt.Sprintf("write %d of %s fails (%v)", c.N, node, simdisk.WriteMode(c.Value))
	case "read-fail":
		return fmt.Sprintf("read %d of %s fails", c.N, node)
	case "corrupt":
		return fmt.Sprintf("damage %d to the disk of %s hits position %d", c.N, node, c.Value)
	}
	return ""
}

// Operation describes an operation of a client. texts holds what operations were about.
func Operation(client string, c kernel.Choice, texts map[choice.Operation]string) string {
	text := texts[choice.Operation{Client: client, N: c.N}]
	if text == "" {
		text = fmt.Sprint("operation ", c.N)
	}
	return fmt.Sprintf("%v %s: %s", kernel.Time(c.Value), client, mergeRepeated(text))
}

// mergeRepeated writes an operation that consists of equal ones as "put x=1, 2 times".
func mergeRepeated(text string) string {
	first, _, several := strings.Cut(text, "; ")
	if times := strings.Count(text, "; ") + 1; several && text == strings.Repeat(first+"; ", times-1)+first {
		return fmt.Sprintf("%s, %d times", first, times)
	}
	return text
}
