/** Type-checks Talos's CEL selectors without evaluating them. An expression of unknown type is accepted. */
import { parse } from '@bufbuild/cel';

type Expression = ReturnType<typeof parse>['expr'];
type Types = ReadonlyMap<string, string>;

const UNKNOWN = 'dyn';
const typed = (names: Readonly<Record<string, string>>): Types =>
  new Map(
    Object.entries(names).flatMap(([type, list]) => list.split(' ').map((name) => [name, type] as const)),
  );

const UNITS = 'kB MB GB TB PB EB KiB MiB GiB TiB PiB EiB';
const VARIABLES = {
  disk: typed({ disk: 'disk', bool: 'system_disk', uint: UNITS }),
  volume: typed({ disk: 'disk', volume: 'volume', uint: UNITS }),
  link: typed({ link: 'link' }),
};

const FIELDS: Readonly<Record<string, Types>> = {
  disk: typed({
    uint: 'size io_size sector_size',
    bool: 'readonly rotational cdrom',
    string:
      'model serial modalias wwid bus_path sub_system transport dev_path pretty_size uuid firmware_version',
    list: 'secondary_disks symlinks',
  }),
  volume: typed({
    uint: 'size sector_size io_size block_size filesystem_block_size probed_size partition_index offset',
    string:
      'name uuid label partition_uuid partition_type partition_label type device_path parent dev_path parent_dev_path pretty_size',
  }),
  link: typed({
    uint: 'index link_index flags mtu master_index',
    int: 'type operational_state speed_megabits port duplex',
    bool: 'link_state',
    bytes: 'hardware_addr broadcast_addr permanent_addr',
    string:
      'queue_disc kind slave_kind bus_path pciid driver driver_version firmware_version product_id vendor_id product vendor alias',
    list: 'alt_names',
    [UNKNOWN]: 'vlan bridge_master bond_master wireguard vrf_master veth',
  }),
};

const CONSTANTS = typed({
  bool: 'boolValue',
  int: 'int64Value',
  uint: 'uint64Value',
  double: 'doubleValue',
  string: 'stringValue',
  bytes: 'bytesValue',
});
const RESULTS = typed({
  bool: '_==_ _!=_ _<_ _<=_ _>_ _>=_ _&&_ _||_ !_ @in @not_strictly_false glob contains startsWith endsWith matches bool',
  string: 'mac string',
  int: 'size int',
  uint: 'uint',
  double: 'double',
  [UNKNOWN]: '_[_] _?_:_ -_ _+_ _-_ _*_ _/_ _%_ bytes dyn type duration timestamp',
});
const ARGUMENTS = typed({
  bool: '_&&_ _||_ !_',
  string: 'glob contains startsWith endsWith matches',
  bytes: 'mac',
});

export function celError(text: string, subject: keyof typeof VARIABLES | 'syntax'): string | undefined {
  try {
    const { expr } = parse(text);
    const type = subject === 'syntax' ? UNKNOWN : typeOf(expr, VARIABLES[subject]);
    return type === 'bool' || type === UNKNOWN ? undefined : `must be a boolean expression, not ${type}`;
  } catch (error) {
    return `is not valid CEL: ${(error as Error).message.split('\n')[0]?.slice(0, 200)}`;
  }
}

function lookUp(types: Types, name: string, what: string): string {
  const type = types.get(name);
  if (type === undefined) {
    throw new Error(`unknown ${what} "${name}"`);
  }
  return type;
}

function typeOf(expression: Expression | undefined, variables: Types): string {
  const node = expression?.exprKind;
  switch (node?.case) {
    case 'constExpr':
      return CONSTANTS.get(String(node.value.constantKind.case)) ?? UNKNOWN;
    case 'identExpr':
      return lookUp(variables, node.value.name, 'name');
    case 'selectExpr': {
      const fields = FIELDS[typeOf(node.value.operand, variables)];
      const type = fields === undefined ? UNKNOWN : lookUp(fields, node.value.field, 'field');
      return node.value.testOnly ? 'bool' : type;
    }
    case 'callExpr':
      return typeOfCall(
        node.value.function,
        [node.value.target, ...node.value.args].map((argument) => typeOf(argument, variables)),
      );
    case 'comprehensionExpr':
      typeOf(node.value.iterRange, variables);
      return typeOf(node.value.accuInit, variables) === 'bool' ? 'bool' : UNKNOWN;
    default:
      return UNKNOWN;
  }
}

function typeOfCall(name: string, argumentTypes: readonly string[]): string {
  const result = lookUp(RESULTS, name, 'function');
  const types = [...new Set([...argumentTypes, ARGUMENTS.get(name) ?? UNKNOWN])].filter(
    (type) => type !== UNKNOWN,
  );
  if (types.length > 1 && (ARGUMENTS.has(name) || /^_[-+*/%<>=!]+_$/.test(name))) {
    const hint = types.includes('uint') && types.includes('int') ? '; write unsigned numbers as 10u' : '';
    throw new Error(`${name.replaceAll('_', '')} cannot combine ${types.join(' and ')}${hint}`);
  }
  return /^_[-+*/%]_$/.test(name) ? (types[0] ?? UNKNOWN) : result;
}
