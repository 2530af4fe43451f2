# 县级防台风应急预案示例。请按本县正式预案修改级别条件、人员和时限后再使用。
#
# roles 中的 to 可以填通话组、席位、人员的名称或号码，也可以填通讯录里的职务。
# 高级别包含低级别的全部步骤；level 为 end 的步骤在结束响应时执行。
# 文字中的 {级别} 会替换成当时的响应级别。
name: 防台风应急预案
note: 示例预案。启动前请在“角色”中填入本县的人员，并核对各级启动条件。
levels:
  - {level: IV, trigger: 发布台风橙色预警，预计热带风暴影响本县, signer: 副指挥长或秘书长}
  - {level: III, trigger: 发布台风橙色预警，预计强热带风暴影响本县, signer: 指挥长或副指挥长}
  - {level: II, trigger: 发布台风红色预警，预计台风或强台风影响本县, signer: 指挥长或副指挥长}
  - {level: I, trigger: 发布台风红色预警，预计超强台风影响本县, signer: 县政府主要负责人}
roles:
  - {name: 防指领导, to: [指挥长, 副指挥长]}
  - {name: 成员单位, to: [气象局局长, 水利局局长, 自然资源局局长]}
  - {name: 乡镇负责人, to: [乡镇长]}
  - {name: 救援队伍, to: [抢险二组]}
  - {name: 重点部位, to: [渔港, 水库大坝]}
steps:
  - level: IV
    do: group
    title: 综合协调组
    to: [防指领导, 成员单位, 值班席]
  - level: IV
    do: message
    title: 通报响应级别
    to: [防指领导, 成员单位, 乡镇负责人]
    text: 县防指决定执行防台风{级别}应急响应，请按预案到岗履职。
    within: 15m
    again: true
  - level: IV
    do: call
    title: 叫应乡镇负责人
    to: [乡镇负责人]
    text: 台风将影响我县，已启动应急响应，请立即到岗组织防御。
    within: 15m
  - level: IV
    do: task
    title: 渔船回港
    to: [乡镇负责人]
    text: 组织渔船回港、海上作业人员上岸，报告未回港船只数量。
    within: 6h
  - level: IV
    do: reports
    title: 每日两次向上级报告
    at: ["07:00", "16:00"]
  - level: III
    do: conference
    title: 防台风会商
    to: [防指领导, 成员单位]
  - level: III
    do: cameras
    title: 查看重点部位
    to: [重点部位]
  - level: III
    do: task
    title: 转移危险区人员
    to: [乡镇负责人]
    text: 转移低洼地带、地质灾害隐患点和危旧房内人员，报告应转、已转人数。
    within: 3h
  - level: II
    do: patch
    title: 指挥与救援联通
    to: [综合协调组, 救援队伍]
  - level: II
    do: warning
    title: 向全县发布避险提示
    hazard: 台风
    colour: red
    text: 台风即将严重影响我县。请留在安全场所，不要外出；危险区人员立即转移。
    lasts: 24h
  - level: II
    do: message
    title: 救援队伍前置
    to: [救援队伍]
    text: 各救援队伍携带装备，立即前往预置点待命。
    urgent: true
  - level: I
    do: task
    title: 落实“五停”
    to: [成员单位, 乡镇负责人]
    text: 落实停课、停工、停产、停运、停业，报告执行情况。
    within: 2h
  - level: end
    do: message
    title: 通报结束响应
    to: [防指领导, 成员单位, 乡镇负责人]
    text: 防台风应急响应已结束。请排查隐患，统计灾情，有序组织转移人员返回。
