export const zh = {
  bulletins: {
    title: '下级站点的预警和响应', span: '{from} 至 {to}', since: '{from} 起', ended: '已结束', more: '另有 {n} 项',
    link_down: '链路中断，可能已有变化', not_for_partners: '协同单位及其设备收不到这些预警；如有需要，请由本站发布或电话告知。',
  },
}

export const en: typeof zh = {
  bulletins: {
    title: 'Warnings and responses below', span: '{from} to {to}', since: 'since {from}', ended: 'ended',
    more: '{n} more', link_down: 'Link down: this may have changed',
    not_for_partners: 'Partners and their devices don’t get these. Issue the warning here, or telephone them.',
  },
}
