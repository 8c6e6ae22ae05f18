# The builtins of jq 1.7 that jackson-jq lacks and that can be written in jq; see JqBuiltins.
def env: $ENV;
def abs: if type == "number" and . < 0 then -. else . end;
def isempty(f): label $found | (f | false, break $found), true;
def IN(values): any(values == .; .);
def IN(source; values): any(source == values; .);
def INDEX(rows; key): reduce rows as $row ({}; .[$row | key | tostring] = $row);
def INDEX(key): INDEX(.[]; key);
def JOIN($index; rows; key; merge): rows | [., $index[key]] | merge;
def JOIN($index; rows; key): JOIN($index; rows; key; .);
def JOIN($index; key): [JOIN($index; .[]; key)];
def repeat(f): def again: f, again; again;
def map_values(f): if type == "array" then map(first(f)) else with_entries({key, value: first(.value | f)}) end;
def bsearch($wanted):
  (map(select(. < $wanted)) | length) as $at
  | if $at < length and .[$at] == $wanted then $at else -1 - $at end;

def todate: strftime("%Y-%m-%dT%H:%M:%SZ");
def todateiso8601: todate;
def fromdate: fromdateiso8601;

def tostream:
  def events($path):
    if (type == "array" or type == "object") and length > 0 then
      keys_unsorted as $keys | ($keys[] as $key | .[$key] | events($path + [$key])), [$path + $keys[-1:]]
    else [$path, .] end;
  events([]);
def fromstream(events):
  foreach events as $event ({done: false, value: null};
    (if .done then null else .value end) as $value
    | if ($event | length) == 2
      then {done: ($event[0] == []), value: ($value | setpath($event[0]; $event[1]))}
      else {done: (($event[0] | length) == 1), value: $value} end;
    select(.done) | .value);
def truncate_stream(events):
  . as $depth | null | events | select((.[0] | length) > $depth) | [.[0][$depth:]] + .[1:];

def format($name):
  if $name == "text" then @text elif $name == "json" then @json
  elif $name == "csv" then @csv elif $name == "tsv" then @tsv
  elif $name == "html" then @html elif $name == "uri" then @uri elif $name == "sh" then @sh
  elif $name == "base64" then @base64 elif $name == "base64d" then @base64d
  else error("\($name) is not a valid format") end;

# A response is the only input.
def inputs: empty;
def input: error("No more inputs");
def input_filename: null;
def debug: (["DEBUG:", .] | tojson + "\n" | stderr | empty), .;
def debug(message): (message | debug | empty), .;
def halt_error: error;
def halt_error($status): error;

def pow10: exp10;
def modf: trunc as $whole | [. - $whole, $whole];
def fma($a; $b; $c): $a * $b + $c;
def fdim($a; $b): fmax($a - $b; 0);
def ldexp($a; $b): $a * pow(2; $b);
def scalb($a; $b): ldexp($a; $b);
def scalbln($a; $b): ldexp($a; $b);
def significand: if . == 0 then 0 else . / pow(2; logb) end;
def frexp: if . == 0 then [0, 0] else [significand / 2, logb + 1] end;
def asinh: . + hypot(.; 1) | log;
def acosh: . + (. * . - 1 | sqrt) | log;
def atanh: ((1 + .) / (1 - .) | log) / 2;
