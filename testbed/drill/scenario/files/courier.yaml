# 两地之间始终没有链路：由人携带文件往返。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: courier
title: 没有链路，由人携带文件
about: 两地之间的链路中断，再没有恢复。双方把消息、照片和话音写入文件，由人送到对方；每个文件都导入两次，第一次先试一个不完整的副本。全部内容到达，回执也带回，都只有一份。

values:
  messages: 200       # at each site

sites:
  site 1: {}
  site 2: {}

links:
  link: {between: [site 1, site 2], bearer: internet}

groups:
  指挥: {home: site 1, with: site 2}

people:
  省值班员: {at: site 1, group: 指挥}
  县值班员: {at: site 2, group: 指挥}

timeline:
  - at: 0s
    say: 链路中断，不再恢复
    cut: link
  - at: 16s             # QUIC 在 15 秒后放弃链路
    write: {at: site 1, group: 指挥, messages: $messages, size: 1 kB}
  - at: 16s
    write: {at: site 2, group: 指挥, messages: $messages, size: 1 kB}
  - at: 16s
    photos: {at: site 1, group: 指挥, size: 1 MB}
  - at: 16s
    photos: {at: site 2, group: 指挥, size: 1 MB}
  - at: 16s
    talk: {who: 省值班员}
  - at: 16s
    talk: {who: 县值班员}
  - at: 17s
    say: 第一次往返
    carry: {between: [site 1, site 2], cut short: yes}
  - at: 17s
    read: {at: site 2, of: site 1}
  - at: 17s
    say: 第二次往返带回回执，第三次带回确认
    carry: {between: [site 1, site 2]}
  - at: 17s
    carry: {between: [site 1, site 2]}
  - at: 17s
    check: the receipt came back
    receipt: {at: site 1, of: site 2}
  - at: 17s
    heard late: 指挥

figures:
  carry_s: files_s
  messages: messages
  lost: lost
  doubled: doubled
  still_owed: still_owed
  photos: attachments_sent
  photos_arrived: attachments_delivered
  photos_lost: attachments_lost
  bursts: bursts_spoken
  bursts_late: late_bursts_delivered
  bursts_lost: bursts_lost
  bursts_doubled: bursts_doubled

checks:
  lost: at most 0
  doubled: at most 0
  still_owed: at most 0
  photos_lost: at most 0
  bursts_lost: at most 0
  bursts_doubled: at most 0
