// Texts about nodes, sites, gateways and links that don't work.
export const zh = {
  light: { node_down: '节点异常', site_cut_off: '站点中断', gateway_down: '网关异常', link_down: '链路中断', node_degraded: '节点告警', other: '有异常' },
  more: '{names} 等 {n} 项', notice: '{what}。请通知运维。', see: '查看详情',
}

export const en = {
  light: { node_down: 'Node', site_cut_off: 'Site', gateway_down: 'Gateway', link_down: 'Link', node_degraded: 'Node', other: 'Trouble' },
  more: '{names} ({n} in all)', notice: '{what}. Tell operations.', see: 'Details',
}
