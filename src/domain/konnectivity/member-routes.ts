/**
 * The script with which a node's HAProxy follows the list of control-plane members, and chooses a route for each of
 * the agent's connections. It needs no reload, which would leave the open connections in a process that it cannot see.
 */

/** More than a control plane has, even during a move. */
export const MEMBER_SLOTS = 12;
/** One address on each line. The file is in memory, because reading it blocks HAProxy. */
export const MEMBERS_FILE = '/config/members';

/** A member keeps its slot, and so its connections, while it is listed. A new one is used once it passes a check. */
const FOLLOW_LIST = `local slots = {}

local function assign(slot, address)
  slots[slot] = address
  for _, backend in ipairs({ 'konnectivity', 'kubernetes' }) do
    local server = core.backends[backend].servers['member' .. slot]
    if address then
      server:set_addr(address)
      server:set_ready()
      server:check_force_down()
    else
      server:set_maint()
      server:shut_sess()
    end
  end
end

local function follow_list()
  local file = io.open('${MEMBERS_FILE}')
  if not file then return end
  local new = {}
  for address in file:read('a'):gmatch('%S+') do new[address] = true end
  file:close()
  for slot, address in pairs(slots) do
    if new[address] then new[address] = nil else assign(slot, nil) end
  end
  for slot = 1, ${MEMBER_SLOTS} do
    local address = not slots[slot] and next(new)
    if address then
      new[address] = nil
      assign(slot, address)
    end
  end
end
`;

/** An API server without an agent cannot call webhooks, so pods prefer the members that this node's agent has joined. */
const WEIGH_MEMBERS = `local function weigh_members()
  for slot in pairs(slots) do
    local has_agent = core.backends.konnectivity.servers['member' .. slot]:get_stats().scur > 0
    local server = core.backends.kubernetes.servers['member' .. slot]
    local weight = has_agent and 100 or 1
    if server:get_weight() ~= weight then server:set_weight(tostring(weight)) end
  end
end
`;

const EVERY_SECOND = `core.register_task(function()
  while true do
    pcall(follow_list)
    pcall(weigh_members)
    core.sleep(1)
  end
end)
`;

/**
 * The agent dials every few seconds, keeps its first connection to each server, and closes any other.
 *
 * - A reachable member without a connection is dialed first. If that leaves it without one, the agent is connected to
 *   it through Quorate, so those connections are closed.
 * - Otherwise the dial goes through Quorate, and finds the members that are unreachable or not listed yet.
 * - A member that keeps refusing the agent gets only every second dial, and rarely closes connections.
 */
const CHOOSE_ROUTE = `local attempts = {}
local is_quorates_turn = false

local function is_up(server) return server:get_stats().status:find('^UP') ~= nil end

local function unconnected_member(servers)
  local chosen
  for slot = 1, ${MEMBER_SLOTS} do
    local server = servers['member' .. slot]
    if slots[slot] and is_up(server) and server:get_stats().scur == 0 then
      attempts[slot] = attempts[slot] or 0
      if not chosen or attempts[slot] < attempts[chosen] then chosen = slot end
    else
      attempts[slot] = nil
    end
  end
  return chosen
end

core.register_fetches('agent_route', function()
  local servers = core.backends.konnectivity.servers
  local slot = unconnected_member(servers)
  is_quorates_turn = not is_quorates_turn
  if not slot or (attempts[slot] >= 3 and is_quorates_turn) then
    return is_up(servers.siderolink) and 'siderolink' or 'gateway'
  end
  attempts[slot] = attempts[slot] + 1
  if attempts[slot] % 100 == 2 then
    servers.siderolink:shut_sess()
    servers.gateway:shut_sess()
  end
  return 'member' .. slot
end)
`;

export const MEMBER_ROUTES = [FOLLOW_LIST, WEIGH_MEMBERS, EVERY_SECOND, CHOOSE_ROUTE].join('\n');
