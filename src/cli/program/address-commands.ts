import type { Command } from 'commander';
import type * as actions from '../commands/service-addresses/address-actions';
import { group, leaf } from './declare-leaf';
import { CHANGE } from './template-commands';

const load = (): typeof actions => require('../commands/service-addresses/address-actions') as typeof actions;

export function declareAddressCommands(cluster: Command): void {
  const address = group(cluster, 'address', 'Get service addresses for load balancers');
  leaf(address, {
    usage: 'list <cluster>',
    about: "List a cluster's service addresses",
    examples: ['quorate cluster address list shop'],
    run: () => load().list,
  }).alias('ls');
  leaf(address, {
    usage: 'scale <cluster> <count>',
    about: 'Set the number of service addresses; a lower one releases the newest',
    summary: 'Set the number of service addresses',
    examples: ['quorate cluster address scale shop 1'],
    options: CHANGE(),
    run: () => load().scale,
  });
  leaf(address, {
    usage: 'metallb <cluster>',
    about: 'Print the MetalLB objects that announce them, for kubectl apply',
    summary: 'Print the MetalLB objects that announce them',
    examples: ['quorate cluster address metallb shop'],
    run: () => load().printMetalLb,
  });
}
