// Texts of alerts at the desk.
export const zh = {
  alerts: {
    count: '共 {all} 条告警，{untaken} 条未确认，请向下滚动查看',
    title: '紧急告警', raised: '{at} 告警', place: '位置 {place}', no_place: '位置不明',
    last_place: '最后位置 {place}（{at}）', show_place: '在位置图上查看', acked: '{by} 已确认 {at} {pos}',
    ack: '由 {name} 确认', clear: '解除', clear_sure: '解除{who}的紧急告警？解除后，所有席位都不再显示此告警。',
    talk: '对该组讲话', stage2: '半分钟无人确认，已尝试呼叫值班电话', stage3: '一分钟以上无人确认，请立即处理',
    way: '逐级上报：{sites}', no_answer: '（未回应）', person_of: '{site} {person}',
    state: { raised: '未确认', acknowledged: '已确认', cleared: '已解除' },
  },
}

export const en: typeof zh = {
  alerts: {
    count: '{all} alerts, {untaken} not taken: scroll down for more',
    title: 'Emergency alerts', raised: 'Alert at {at}', place: 'at {place}', no_place: 'place unknown',
    last_place: 'last at {place} ({at})', show_place: 'Show it on the picture of places',
    acked: 'acknowledged by {by} {at} {pos}', ack: 'Acknowledge as {name}', clear: 'Clear',
    clear_sure: 'Clear the emergency of {who}? It then goes from every desk.', talk: 'Talk to group',
    stage2: 'nobody for half a minute: the duty phone was tried', stage3: 'nobody for over a minute: act now',
    way: 'called up: {sites}', no_answer: ' (no answer)', person_of: '{person} of {site}',
    state: { raised: 'not acknowledged', acknowledged: 'acknowledged', cleared: 'cleared' },
  },
}
